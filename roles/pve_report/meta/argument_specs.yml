---
argument_specs:
  main:
    short_description: Write a report about a cluster
    description:
      - Reads all nodes without changing them and writes its findings to files on the controller.
    options:
      pve_report_files:
        type: list
        elements: path
        description: >-
          Output files on the controller. The file extension selects the format, which is C(.html), C(.md) or C(.json).
          Defaults to C(report.html), but none in C(site.yml).
      pve_report_archive:
        type: dict
        version_added: 0.4.0
        description: >-
          Where to keep a copy of each report and of the files of C(accept.yml), if the controller has no persistent storage, as
          in AWX.
        options:
          host:
            type: str
            required: true
            description: A host of the inventory, or C(localhost) for the controller.
          path:
            type: path
            required: true
            description: Directory on that host. Each run adds a subdirectory that is named after the UTC time of the run.
