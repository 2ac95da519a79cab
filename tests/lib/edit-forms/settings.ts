import type { EditForm } from './row.ts'

const OIDC = { enabled: true, name: 'Keycloak', issuer: '{issuer}', clientId: 'lqx', ca: '{ca}', otherwise: 'viewer' }
const METADATA = `<EntityDescriptor entityID="urn:idp"><IDPSSODescriptor>
  <KeyDescriptor><KeyInfo><X509Data><X509Certificate>{certificate}</X509Certificate></X509Data></KeyInfo></KeyDescriptor>
  <SingleSignOnService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect" Location="{issuer}"/>
</IDPSSODescriptor></EntityDescriptor>`
const SAML = { enabled: true, name: 'SAML', metadata: METADATA, otherwise: 'viewer' }

export const SETTINGS_FORMS: Record<string, EditForm> = {
  'the update feed': {
    source: 'settings/UpdateFeedCard',
    open: ['/settings?tab=downloads'],
    mine: ['Feed URL', 'https://localhost/feed', { url: 'https://localhost/feed' }],
    theirs: ['PUT', '/settings/update-feed', { enabled: false, url: null }],
  },
  'the memory settings': {
    source: 'settings/MemoryTab',
    open: ['/settings?tab=memory'],
    mine: ['Memory limit', '400', { limitPercent: 400 }],
    theirs: ['PUT', '/settings/memory', { ksm: true }],
  },
  'the recycle bin': {
    source: 'settings/RecycleBinTab',
    open: ['/settings?tab=recycle-bin'],
    mine: ['Keep deleted items for', '48', { hours: 48 }],
    theirs: ['PUT', '/settings/recycle-bin', { hours: 24, exemptProjectIds: ['00000000-0000-7000-8000-000000000001'] }],
  },
  'the retention of the audit log': {
    source: 'audit/RetentionDialog',
    open: ['/audit', 'Retention'],
    mine: ['Keep records for', '500', { days: 500 }],
    theirs: ['PUT', '/settings/audit-retention', { days: 600 }],
    conflicts: true,
  },
  'trusted proxies': {
    source: 'settings/security/TrustedProxies',
    open: ['/settings?tab=security'],
    mine: ['Trusted proxies', '192.0.2.0/24', { trustedProxies: ['192.0.2.0/24'] }],
    theirs: ['PUT', '/settings/security', { strictTransportSecurity: true }],
  },
  'the customer port': {
    source: 'settings/security/CustomerPort',
    open: ['/settings?tab=security'],
    mine: ['Serve customers on a port of their own', true, { enabled: true }],
    theirs: ['PUT', '/settings/customer-port', { port: '{freePort}', sources: ['127.0.0.0/8'] }],
  },
  ACME: {
    source: 'settings/AcmeForm',
    isIncomplete: true,
    needs: [['PUT', '/certificate/acme', { enabled: false, directory: '{issuer}' }]],
    open: ['/settings?tab=certificate'],
    mine: ['E-mail', 'mine@example.org', { contact: 'mine@example.org' }],
    theirs: [
      'PUT',
      '/certificate/acme',
      { enabled: true, directory: '{issuer}', names: ['alpha.example.org'], termsAgreed: true },
    ],
  },
  'OpenID Connect': {
    source: 'settings/providers/SsoTab',
    needs: [['PUT', '/settings/single-sign-on', OIDC]],
    open: ['/settings?tab=single-sign-on'],
    mine: ['Groups claim', 'mine', { groupsClaim: 'mine' }],
    theirs: ['PUT', '/settings/single-sign-on', { ...OIDC, name: 'theirs' }],
  },
  SAML: {
    source: 'settings/providers/SamlTab',
    needs: [['PUT', '/settings/saml', SAML]],
    open: ['/settings?tab=saml'],
    mine: ['Groups attribute', 'mine', { groupsAttribute: 'mine' }],
    theirs: ['PUT', '/settings/saml', { ...SAML, name: 'theirs' }],
  },
  'the HTTP proxy': {
    source: 'settings/ProxyCard',
    needs: [['PUT', '/settings/proxy', { url: '{proxy}' }]],
    open: ['/settings?tab=downloads'],
    mine: ['Exceptions', 'example.org', { exceptions: ['example.org'] }],
    theirs: ['PUT', '/settings/proxy', { url: '{proxy}', user: 'theirs' }],
  },
}
