/// What a node runs beyond its configuration file.
///
/// [LayeredConfig] lays the [SavedState] of commands ([Provisioner]) over the file, and adds the
/// guests of libvirt's domains ([AutoGuests]). Start, reload, standby and takeover all read these
/// layers, so none of them loses anything.
package braid.daemon.state;
