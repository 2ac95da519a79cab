import { expect, it } from 'vitest'
import { guestTypeOf } from './guest-os.rules.ts'

it.each([
  ['Win11_24H2_English_x64', 'windows'],
  ['en-us_windows_server_2022_x64_dvd', 'windows'],
  ['SERVER_EVAL_x64FRE_en-us', 'windows'],
  ['26100.1742_CLIENTENTERPRISEEVAL_OEMRET_x64FRE_en-us', 'windows'],
  ['26100.1_CLIENT_IOT_LTSC_EVAL_x64FRE_en-us', 'windows'],
  ['SW_DVD9_Win_Pro_11_24H2_64BIT_English', 'windows'],
  ['windows-10', 'windows'],
  ['debian-13.1.0-amd64-netinst', 'linux'],
  ['ubuntu-24.04-live-server-amd64', 'linux'],
  ['darwin-9', 'linux'],
  ['vm', 'linux'],
])('takes %s for %s', (name, type) => expect(guestTypeOf(name)).toBe(type))

it.each([
  ['CCCOMA_X64FRE_EN-US_DV9', 'windows'],
  ['SSS_X64FREE_EN-US_DV9', 'windows'],
  ['ESD-ISO', 'windows'],
  ['Debian 13.1.0 amd64 n', 'linux'],
])('takes a renamed ISO with the label %s for %s', (label, type) => expect(guestTypeOf('setup', label)).toBe(type))
