# Stand-in: there is no cache to update.
package PVE::Cluster;

sub cfs_update { }

1;
