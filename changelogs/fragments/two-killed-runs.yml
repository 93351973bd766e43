bugfixes:
  - The cluster lock - a run takes over from several killed runs. It was refused if one of them had been killed while it waited
    for the lock.
