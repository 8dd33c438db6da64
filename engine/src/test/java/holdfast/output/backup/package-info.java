@org.jspecify.annotations.NullMarked
package holdfast.output.backup;
