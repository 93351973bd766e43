# Stand-in: pvestandin/notify.py does the work.
package PVE::Notify;

use strict;
use warnings;
use JSON::PP;

sub notify {
    local $ENV{PYTHONPATH} = '/usr/share/pve-standin';
    open(my $pipe, '|-', '/usr/bin/python3', '-m', 'pvestandin.notify') or die "$!\n";
    print $pipe encode_json([@_[0 .. 3]]);
    close($pipe) or die "could not send the notification\n";
}

1;
