/// Pooling: the addresses under which a host uses further members of its bond ([AliasAddress]).
package braid.ssi.pool;
