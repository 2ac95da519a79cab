import { expect, it } from 'vitest'
import { readAssertion, readMetadata, usesSha1 } from './saml.parse.ts'

const key = (use: string, text: string) =>
  `<md:KeyDescriptor ${use}><ds:KeyInfo><ds:X509Data><ds:X509Certificate>${text}</ds:X509Certificate></ds:X509Data></ds:KeyInfo></md:KeyDescriptor>`
const ENTITY = `<md:EntityDescriptor entityID="urn:idp"><md:IDPSSODescriptor>
  ${key('use="signing"', 'AAAA&#13;\n  BBBB')} ${key('use="encryption"', 'CCCC')} ${key('', 'DDDD')}
  <md:SingleSignOnService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="https://idp.example/post"/>
  <md:SingleSignOnService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect" Location="https://idp.example/?a=1&amp;b=2"/>
</md:IDPSSODescriptor></md:EntityDescriptor>`

it.each([
  ['with prefixes', ENTITY],
  ['without prefixes', ENTITY.replace(/(?<=<\/?)(md|ds):/g, '')],
  ['as Windows saves it', `\uFEFF<?xml version="1.0" encoding="utf-8"?>\r\n${ENTITY.replaceAll('\n', '\r\n')}\r\n`],
  ['in a list', `<md:EntitiesDescriptor>${ENTITY}</md:EntitiesDescriptor>`],
])('reads metadata %s', (_, xml) => {
  expect(readMetadata(xml)).toEqual({
    issuer: 'urn:idp',
    loginUrl: 'https://idp.example/?a=1&b=2',
    certificates: ['AAAABBBB', 'DDDD'],
  })
})

it.each([
  ['download the file', 'https://idp.example/metadata'],
  ['web page', '<!doctype html><html></html>'],
  ['no identity provider', ENTITY.replaceAll('IDPSSO', 'SPSSO')],
  ['more than one', `<EntitiesDescriptor>${ENTITY}${ENTITY}</EntitiesDescriptor>`],
  ['no HTTPS login page', ENTITY.replaceAll('https:', 'javascript:')],
])('refuses metadata: %s', (reason, xml) => {
  expect(() => readMetadata(xml)).toThrow(reason)
})

it('reads groups from repeated attributes, and keeps a numeric NameID as text', () => {
  const groups = ['a', 'b'].map(name => `<Attribute Name="groups"><AttributeValue>${name}</AttributeValue></Attribute>`)
  const xml = `<Assertion><Issuer>urn:idp</Issuer>
    <Subject><NameID>007</NameID><SubjectConfirmation><SubjectConfirmationData Recipient="acs"/></SubjectConfirmation></Subject>
    <AttributeStatement>${groups.join('')}</AttributeStatement></Assertion>`
  expect(readAssertion(xml, { groupsAttribute: 'groups', recipient: 'acs' })).toMatchObject({
    subject: '007',
    groups: ['a', 'b'],
  })
})

const assertionWith = (content: string) =>
  readAssertion(
    `<Assertion><Subject><NameID>opaque</NameID>
      <SubjectConfirmation><SubjectConfirmationData Recipient="acs"/></SubjectConfirmation></Subject>${content}</Assertion>`,
    { groupsAttribute: 'groups', recipient: 'acs' },
  )

it('names a user of Entra ID without a mailbox, and lists the attributes when there are no groups', () => {
  const claim = 'http://schemas.xmlsoap.org/ws/2005/05/identity/claims/name'
  const attribute = `<Attribute Name="${claim}"><AttributeValue>jdoe@corp.example</AttributeValue></Attribute>`
  const user = assertionWith(`<AttributeStatement>${attribute}</AttributeStatement>`)
  expect(user.names).toEqual(['jdoe@corp.example', 'opaque'])
  expect(user.whyNoGroups).toContain(claim)
  expect(user.sessionEndsAt).toBeNull()
})

it('reads the earliest end of the session, and refuses one that is no time', () => {
  const until = (...times: string[]) =>
    assertionWith(times.map(time => `<AuthnStatement SessionNotOnOrAfter="${time}"/>`).join('')).sessionEndsAt
  expect(until('2030-01-02T00:00:00.1234567Z', '2030-01-01T08:00:00')).toBe(Date.parse('2030-01-01T08:00:00Z'))
  expect(() => until('soon')).toThrow('not a time')
})

it.each([
  ['http://www.w3.org/2000/09/xmldsig#rsa-sha1', true],
  ['http://www.w3.org/2000/09/xmldsig#sha1', true],
  ['http://www.w3.org/2000/09/xmldsig&#35;rsa-sh&#x61;1', true],
  ['http://www.w3.org/2001/04/xmldsig-more#rsa-sha256', false],
])('recognises whether %s is SHA-1', (algorithm, expected) => {
  expect(usesSha1(`<SignatureMethod Algorithm="${algorithm}"/>`)).toBe(expected)
})
