import { expect, test } from 'vitest'
import { hostNameFrom, isCloudImage } from './cloud-init.rules.ts'

test.each([
  ['debian-13', true],
  ['debian-13-genericcloud-amd64', true],
  ['noble-server-cloudimg-amd64', true],
  ['nocloud_alpine-3.23.4-x86_64-bios-cloudinit-r0', true],
  ['debian-13-nocloud-amd64', false],
  ['guest-disk', false],
  ['windows-2025', false],
])('%s is for cloud-init: %s', (name, expected) => expect(isCloudImage(name)).toBe(expected))

test.each([
  ['web-1', 'web-1'],
  ['Web_1', 'web-1'],
  ['_db_.example.org', 'db.example.org'],
  ['___', 'vm'],
])('the VM %s is called %s', (name, expected) => expect(hostNameFrom(name)).toBe(expected))
