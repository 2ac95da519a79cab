import { expect, test } from 'vitest'
import { canEncrypt, passphraseIssues } from './encryption.ts'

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
