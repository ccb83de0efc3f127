/// Puts names and paths into the commands that messages suggest.
package braid.port.text;
