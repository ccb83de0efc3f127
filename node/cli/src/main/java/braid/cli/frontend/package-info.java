/// `braid guest enable` and `braid guest disable`, which move a virtual machine's network to `ssi0`
/// and back.
///
/// This package checks and decides; it changes no network setting. [MemberChoice] picks the NICs,
/// and [NetworkSettings] finds out who configures them. [FirewallRules], [AttachedSettings] and
/// [NameReferences] look for what would be lost. The result is a [SwitchPlan], which [Enablement]
/// stores in two files.
///
/// The script `packaging/debian/guest-network` carries the plan out, at once and at each boot. It
/// runs in systemd units, so it outlives an SSH connection, and it restores the old settings
/// without Java.
///
/// Everything reaches the machine through [GuestMachine], which tests replace by a directory and
/// fake programs. A refusal is a [braid.control.RefusedException] that names cause and remedy. One
/// thread.
@NullMarked
package braid.cli.frontend;

import org.jspecify.annotations.NullMarked;
