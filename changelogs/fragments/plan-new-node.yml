bugfixes:
  - The plan for a new node has a ``?`` line for the images and snippets that this node gets after it has joined.
