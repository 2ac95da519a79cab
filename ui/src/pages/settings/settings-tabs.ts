/** The settings of the installation. The palette also finds a tab by its `words`. */
export const SETTINGS_TABS = [
  { id: 'users', label: 'Users', group: 'Access', words: 'accounts two-factor policy' },
  { id: 'permissions', label: 'Permissions', group: 'Access', words: 'roles groups grants rbac' },
  { id: 'sessions', label: 'Sessions', group: 'Access', words: 'logins' },
  { id: 'tokens', label: 'API tokens', group: 'Access', words: 'keys' },
  { id: 'single-sign-on', label: 'Single sign-on', group: 'Identity providers', words: 'sso oidc openid' },
  { id: 'saml', label: 'SAML', group: 'Identity providers', words: 'sso' },
  { id: 'ldap', label: 'LDAP', group: 'Identity providers', words: 'active directory' },
  { id: 'security', label: 'Security', group: 'Security', words: 'hardening recommended hsts ciphers trusted proxies' },
  { id: 'certificate', label: 'Certificate', group: 'Security', words: 'tls ssl https acme' },
  { id: 'secrets', label: 'Secrets', group: 'Security', words: 'key rotation' },
  { id: 'memory', label: 'Memory', group: 'Hosts', words: 'overcommitment limit budget ksm ballooning ram' },
  { id: 'recycle-bin', label: 'Recycle bin', group: 'Hosts', words: 'undo deletion trash retention' },
  { id: 'downloads', label: 'Downloads', group: 'Connections', words: 'http proxy update feed' },
  { id: 'prometheus', label: 'Prometheus', group: 'Connections', words: 'metrics grafana zabbix' },
] as const
export type SettingsTab = (typeof SETTINGS_TABS)[number]['id']

/** What every user has, with or without a role. */
export const ACCOUNT_TABS = [
  { id: 'profile', label: 'Profile', words: 'change password two-factor 2fa mfa passkey' },
  { id: 'sessions', label: 'Sessions', words: 'logins' },
  { id: 'tokens', label: 'API tokens', words: 'personal keys' },
  { id: 'automation', label: 'Automation', words: 'lqx cli terraform ansible api reference' },
] as const
export type AccountTab = (typeof ACCOUNT_TABS)[number]['id']
