import { expect, it } from 'vitest'
import { isRestartDue, systemStateOf, tpmBindingOf, whyNotBind, whyNotEnrol, whyNotRenew } from './security.rules.ts'
import type { HostSecurity } from './security.schema.ts'

type Volume = HostSecurity['volumes'][number]

const volume = (changes: Partial<Volume>): Volume => ({
  name: 'state',
  encrypted: true,
  openedBy: 'tpm',
  keys: ['tpm', 'recovery'],
  tpmPcrs: [7],
  ...changes,
})
const PLAIN = volume({ encrypted: false, openedBy: null, keys: [], tpmPcrs: [] })
const TYPED = volume({ openedBy: 'typed' })
const TPM = { version: '2', registers: [] }

it.each<[string, Volume[], HostSecurity['tpmBinding']]>([
  ['the TPM opened all', [volume({}), volume({ name: 'local' })], 'working'],
  ['the TPM opened one', [volume({}), { ...TYPED, name: 'local' }], 'broken'],
  ['a volume that stayed closed', [volume({}), volume({ name: 'local', openedBy: null })], 'broken'],
  ['a passphrase and no TPM', [volume({ openedBy: 'typed', keys: ['passphrase', 'recovery'] })], 'none'],
  ['nothing is encrypted', [PLAIN], 'none'],
])('%s', (_, volumes, expected) => {
  expect(tpmBindingOf({ volumes })).toBe(expected)
})

it('reports why keys cannot be changed, and allows it otherwise', () => {
  expect(whyNotBind({ tpm: TPM, volumes: [TYPED] })).toBeNull()
  expect(whyNotBind({ tpm: null, volumes: [TYPED] })).toContain('no TPM 2.0')
  expect(whyNotBind({ tpm: { version: '1', registers: [] }, volumes: [TYPED] })).toContain('no TPM 2.0')
  expect(whyNotBind({ tpm: TPM, volumes: [PLAIN] })).toContain('Nothing on this host is encrypted')
  expect(whyNotRenew({ tpm: null, volumes: [TYPED] })).toBeNull()
  expect(whyNotRenew({ tpm: TPM, volumes: [PLAIN] })).toContain('Nothing on this host is encrypted')
})

const SIGNED = { subject: 'CN=x', fingerprint256: 'AB' }

it.each<[HostSecurity['secureBoot'], boolean, HostSecurity['system']['state'], boolean, RegExp | null]>([
  ['on', true, 'verified', false, /already enrolled/],
  ['on', false, 'other-key', false, /only in setup mode/],
  ['off', true, 'unchecked', true, /take effect at the next boot/],
  ['off', false, 'unchecked', false, /only in setup mode/],
  ['setup', false, 'unchecked', false, null],
  ['setup', true, 'unchecked', false, null],
  ['unsupported', false, 'unchecked', false, /does not support Secure Boot/],
])('Secure Boot %s, own keys in the firmware %s: the system is %s', (secureBoot, enrolled, state, due, reason) => {
  const facts = { secureBoot, system: { signedBy: SIGNED, enrolled } }
  expect([systemStateOf(facts), isRestartDue(facts)]).toEqual([state, due])
  if (reason === null) expect(whyNotEnrol(facts)).toBeNull()
  else expect(whyNotEnrol(facts)).toMatch(reason)
})

it('enrolls no keys of an unsigned system', () => {
  expect(whyNotEnrol({ secureBoot: 'setup', system: { signedBy: null, enrolled: false } })).toMatch(/not signed/)
})

it.each([
  ['enrolled', 'verified'],
  ['not-enrolled', 'other-key'],
  ['not-validating', 'unchecked'],
] as const)('with factory keys and shim %s, the system is %s', (shim, state) => {
  expect(systemStateOf({ secureBoot: 'on', system: { signedBy: null, enrolled: false, shim } })).toBe(state)
})

it.each(['setup', 'on'] as const)('refuses own keys because of an option ROM while Secure Boot is %s', secureBoot => {
  const system = { signedBy: { subject: 'CN=test', fingerprint256: 'AB' }, enrolled: false }
  const device = 'PciRoot(0x0)/Pci(0x3,0x0)'
  expect(whyNotEnrol({ secureBoot, system, optionRoms: [device] })).toContain(device)
  expect(whyNotEnrol({ secureBoot, system, optionRoms: [] })).toBe(whyNotEnrol({ secureBoot, system }))
})
