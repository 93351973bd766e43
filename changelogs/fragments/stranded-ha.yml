---
bugfixes:
  - >-
    cluster_gate - no longer arms HA at the end of a network change while a node with HA guests is cut off. That node has not
    fenced itself, so its guests could have run twice.
