"""Real directory servers for tests of the LDAP login: OpenLDAP, and Samba as Active Directory."""
