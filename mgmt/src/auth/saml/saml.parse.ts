import { XMLParser } from 'fast-xml-parser'
import type { ExternalUser } from '../external.rules.ts'

const REDIRECT_BINDING = 'urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect'
const TRANSIENT = 'urn:oasis:names:tc:SAML:2.0:nameid-format:transient'
const CLAIMS = 'http://schemas.xmlsoap.org/ws/2005/05/identity/claims'
/** In order of preference, with the names of X.500 and of Microsoft. */
const NAMES = [
  ...['username', 'uid', 'urn:oid:0.9.2342.19200300.100.1.1', `${CLAIMS}/upn`],
  ...['email', 'mail', 'urn:oid:0.9.2342.19200300.100.1.3', `${CLAIMS}/emailaddress`],
  `${CLAIMS}/name`,
]
const FULL_NAMES = [
  'displayName',
  'urn:oid:2.16.840.1.113730.3.1.241',
  'http://schemas.microsoft.com/identity/claims/displayname',
  'cn',
]
/** Entra ID sends it in place of too many groups. */
const GROUPS_LINK = 'http://schemas.microsoft.com/claims/groups.link'
/** Entra ID and AD FS list there how the user has authenticated. */
const METHODS = 'http://schemas.microsoft.com/claims/authnmethodsreferences'
const SHOWN_ATTRIBUTES = 20

interface Element {
  [name: string]: Element[] | string | undefined
}

function parse(xml: string): Element {
  if (/<!DOCTYPE/i.test(xml)) throw new Error('it is a web page, or has a document type')
  return new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: '@',
    removeNSPrefix: true,
    parseTagValue: false,
    alwaysCreateTextNode: true,
    // For character references, as which some providers write line breaks.
    htmlEntities: true,
    isArray: (_name, _path, _isLeaf, isAttribute) => !isAttribute,
  }).parse(xml.trim(), true)
}

const below = (root: Element, ...path: string[]): Element[] =>
  path.reduce((found, name) => found.flatMap(each => (Array.isArray(each[name]) ? each[name] : [])), [root])
const textOf = (element: Element | undefined, name = '#text'): string => String(element?.[name] ?? '')

export interface IdentityProvider {
  issuer: string
  loginUrl: string
  /** DER in base64. There are several while the provider changes its key. */
  certificates: string[]
}

/** Throws a readable message. */
export function readMetadata(xml: string): IdentityProvider {
  if (!xml.trim().startsWith('<')) throw new Error('it is not XML; download the file, and paste or load its contents')
  const root = parse(xml)
  const entities = [...below(root, 'EntityDescriptor'), ...below(root, 'EntitiesDescriptor', 'EntityDescriptor')]
  const [entity, another] = entities.filter(each => each.IDPSSODescriptor !== undefined && each['@entityID'])
  if (entity === undefined) throw new Error('it describes no identity provider')
  if (another !== undefined) throw new Error('it describes more than one identity provider')
  const services = below(entity, 'IDPSSODescriptor', 'SingleSignOnService')
  const loginUrl = textOf(
    services.find(each => each['@Binding'] === REDIRECT_BINDING),
    '@Location',
  )
  if (URL.parse(loginUrl)?.protocol !== 'https:')
    throw new Error('it has no HTTPS login page with the HTTP-Redirect binding')
  const certificates = below(entity, 'IDPSSODescriptor', 'KeyDescriptor')
    .filter(key => key['@use'] !== 'encryption')
    .flatMap(key => below(key, 'KeyInfo', 'X509Data', 'X509Certificate').slice(0, 1))
    .map(certificate => textOf(certificate).replace(/\s/g, ''))
  if (certificates.length === 0) throw new Error('it contains no signing certificate')
  return { issuer: textOf(entity, '@entityID'), loginUrl, certificates }
}

/**
 * Whether a signature or a digest of the document uses SHA-1. It searches the text, so that no structure can hide from
 * it what the verifier reads.
 */
export function usesSha1(xml: string): boolean {
  const text = xml.replace(/&#(x?)([\da-f]+);/gi, (_, x, digits) => String.fromCharCode(Number(`0${x}${digits}`)))
  return /xmldsig#(\w+-)?sha1/.test(text)
}

export interface Assertion extends ExternalUser {
  /** When the provider wants the session to end, in Unix milliseconds. */
  readonly sessionEndsAt: number | null
  /** How the user has authenticated at the provider. */
  readonly methods: readonly string[]
}

/** The earliest `SessionNotOnOrAfter` (SAML Core 2.7.2). A time without a zone is in UTC. */
function sessionEndIn(statements: Element[]): number | null {
  const times = statements.map(each => textOf(each, '@SessionNotOnOrAfter')).filter(time => time !== '')
  if (times.length === 0) return null
  const end = Math.min(...times.map(time => Date.parse(/(Z|[+-]\d\d:\d\d)$/.test(time) ? time : `${time}Z`)))
  if (Number.isNaN(end)) throw new Error('its SessionNotOnOrAfter is not a time')
  return end
}

function withoutGroups(attributes: Element[], groupsAttribute: string): string {
  const names = [...new Set(attributes.map(each => textOf(each, '@Name').slice(0, 128)))]
  const received = names.slice(0, SHOWN_ATTRIBUTES).join(', ') || 'none'
  return `Groups are read from the attribute "${groupsAttribute}", and the provider sent these attributes: ${received}.`
}

/**
 * The user of an assertion whose signature was verified. Throws a readable message. The library's own profile keeps only
 * the last of several attributes with one name, which is how Keycloak sends groups.
 */
export function readAssertion(xml: string, expected: { groupsAttribute: string; recipient: string }): Assertion {
  const [assertion = {}] = below(parse(xml), 'Assertion')
  const confirmations = below(assertion, 'Subject', 'SubjectConfirmation', 'SubjectConfirmationData')
  if (!confirmations.some(each => each['@Recipient'] === expected.recipient))
    throw new Error(`it is not addressed to ${expected.recipient}`)
  const [nameId] = below(assertion, 'Subject', 'NameID')
  const subject = textOf(nameId)
  if (subject === '' || nameId?.['@Format'] === TRANSIENT)
    throw new Error('its NameID is missing or transient; configure the provider to send a persistent one')
  const attributes = below(assertion, 'AttributeStatement', 'Attribute')
  const valuesOf = (name: string) =>
    attributes
      .filter(each => each['@Name'] === name)
      .flatMap(each => below(each, 'AttributeValue').map(value => textOf(value)))
      .filter(value => value !== '')
  const hasTooMany = valuesOf(GROUPS_LINK).length > 0
  const groups = valuesOf(expected.groupsAttribute)
  const statements = below(assertion, 'AuthnStatement')
  const contexts = statements.flatMap(each => below(each, 'AuthnContext', 'AuthnContextClassRef'))
  return {
    issuer: textOf(below(assertion, 'Issuer')[0]),
    subject,
    names: [...NAMES.flatMap(valuesOf), subject],
    fullName: FULL_NAMES.flatMap(valuesOf)[0] ?? '',
    groups,
    sessionEndsAt: sessionEndIn(statements),
    methods: [...contexts.map(each => textOf(each)), ...valuesOf(METHODS)],
    whyNoGroups: groups.length === 0 ? withoutGroups(attributes, expected.groupsAttribute) : undefined,
    whyGroupsUnknown: hasTooMany
      ? 'You are in too many groups. Have the provider send only those assigned to the application.'
      : undefined,
  }
}
