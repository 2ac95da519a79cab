import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { afterAll } from 'vitest'
import { freePort } from '../../mgmt/src/testing/ports.ts'
import { EDIT_FORMS } from '../lib/edit-forms/table.ts'
import { OidcProvider } from '../lib/oidc-provider.ts'
import { PROJECTS, testEditForms } from './edit-forms.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let provider: OidcProvider | undefined
afterAll(() => provider?.stop())

/** As the metadata of a SAML provider has it. Nothing is signed, so the key is not kept. */
function rsaCertificate(): string {
  const args = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', '-', '-subj', '/CN=idp', '-days', '365']
  return new X509Certificate(execFileSync('openssl', args, { stdio: 'pipe' })).raw.toString('base64')
}

async function prepare() {
  // Its address also stands in for the servers that saving does not contact.
  provider = await OidcProvider.start()
  const { issuer, ca } = provider
  return {
    host: (await at.hostNamed('alpha')).id,
    issuer,
    ca: ca.trim(),
    certificate: rsaCertificate(),
    proxy: `http://${new URL(issuer).host}`,
    freePort: await freePort(),
  }
}

testEditForms(at, EDIT_FORMS.host, prepare, PROJECTS)
