"""Backups of guests: where they are stored, how they are taken, and how they are restored."""
