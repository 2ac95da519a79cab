import { expect, it } from 'vitest'
import { guestTypeOf } from './guest-os.rules.ts'

it.each([
  ['Win11_24H2_English_x64', 'windows'],
  ['en-us_windows_server_2022_x64_dvd', 'windows'],
  ['SERVER_EVAL_x64FRE_en-us', 'windows'],
  ['windows-10', 'windows'],
  ['debian-13.1.0-amd64-netinst', 'linux'],
  ['ubuntu-24.04-live-server-amd64', 'linux'],
  ['darwin-9', 'linux'],
  ['vm', 'linux'],
])('takes %s for %s', (name, type) => expect(guestTypeOf(name)).toBe(type))
