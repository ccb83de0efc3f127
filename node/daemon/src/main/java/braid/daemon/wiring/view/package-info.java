/// What a node tells its guests' front-ends about the NICs of their bonds ([NicListPublisher]).
package braid.daemon.wiring.view;
