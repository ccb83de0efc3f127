/// The health of a node: one model for `braid status`, `/healthz`, `/readyz`, metrics and events.
/// [Kind] lists the possible problems, [Condition] is a present one, [Health] remembers since when.
package braid.control.health;
