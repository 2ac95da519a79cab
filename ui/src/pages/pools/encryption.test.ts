import { expect, test } from 'vitest'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { canEncrypt, losesEncryption, passphraseIssues } from './encryption.ts'

test('a new passphrase is long enough, and typed twice', () => {
  const passphrase = 'open sesame at night'
  expect(passphraseIssues({ passphrase: 'short', again: 'short' })).toHaveProperty('passphrase')
  expect(passphraseIssues({ passphrase, again: 'open sesame' })).toHaveProperty('again')
  expect(passphraseIssues({ passphrase, again: passphrase })).toBeUndefined()
})

test('only pools on blank disks can be encrypted', () => {
  expect(canEncrypt({ type: 'disk', disk: 'a' })).toBe(true)
  expect(canEncrypt({ type: 'lvm-thin', disks: ['a'] })).toBe(true)
  expect(canEncrypt({ type: 'disk', disk: 'a', fileSystem: 'f' })).toBe(false)
  expect(canEncrypt({ type: 'lvm-thin', group: 'pve' })).toBe(false)
})

test('encryption is lost only from an encrypted pool to one that is not', () => {
  const pools = ['vault', 'safe', 'plain', 'nas'].map((id, index) => ({ id, state: { encrypted: index < 2 } }) as Pool)
  expect(losesEncryption(pools, ['nas', 'vault'], 'plain')).toBe(true)
  expect(losesEncryption(pools, ['vault'], 'safe')).toBe(false)
  expect(losesEncryption(pools, ['nas'], 'plain')).toBe(false)
  expect(losesEncryption(pools, ['vault'], '')).toBe(false)
})
