/* The playground has none of the optional libraries. local.mk defines PACKAGE_VERSION. */
