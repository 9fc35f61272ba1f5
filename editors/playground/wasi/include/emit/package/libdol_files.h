/* The page does not show the sources of libdol that a package contains, so it does not carry them.
 */
static const EmitFile libdol_files[] = {{NULL, NULL, 0}};
