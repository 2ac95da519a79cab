import { expect, it } from 'vitest'
import { hasSecondFactor } from '../external.rules.ts'
import { obstacleTo, type SeenLogin, type Situation } from './security.rules.ts'

const GOOD: SeenLogin = { isCaller: false, hasSecondFactor: true, hasWeakSignature: false }
const BAD: SeenLogin = { isCaller: false, hasSecondFactor: false, hasWeakSignature: true }

const situation = (isLocal: boolean, ...logins: SeenLogin[]): Situation => ({
  user: { name: 'ada', isLocal, entersPassword: isLocal, hasSecondFactor: false },
  otherAdministrators: ['grace'],
  providers: [{ name: 'SAML', hasOnlyShortKeys: false, logins }],
  hasTrustedCertificate: true,
  hasModernCipher: true,
})

it.each(['refuseWeakSamlSignatures', 'requireProviderSecondFactor'] as const)(
  '%s locks out a user of the provider unless their own login has met it',
  rule => {
    expect(obstacleTo(rule, situation(false, { ...GOOD, isCaller: true }))).toBeUndefined()
    expect(obstacleTo(rule, situation(false, GOOD, { ...BAD, isCaller: true }))?.locksOut).toBe(true)
    expect(obstacleTo(rule, situation(false, GOOD))?.remedy).toContain('Log in again')
    expect(obstacleTo(rule, situation(true, BAD))?.locksOut).toBe(false)
  },
)

it('does not recommend that an administrator of a provider disables admin', () => {
  expect(obstacleTo('disableAdminLogin', situation(false))).toMatchObject({ locksOut: false })
  expect(obstacleTo('disableAdminLogin', situation(true))).toBeUndefined()
})

it.each([
  [['pwd', 'otp'], true],
  [['mfa'], true],
  [['urn:oasis:names:tc:SAML:2.0:ac:classes:Password', 'http://schemas.microsoft.com/claims/multipleauthn'], true],
  [['urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport'], false],
  [['otp'], false],
  [[], false],
])('finds in %j a second factor: %s', (methods, expected) => {
  expect(hasSecondFactor(methods)).toBe(expected)
})
