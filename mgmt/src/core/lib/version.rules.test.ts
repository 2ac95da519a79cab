import { expect, it } from 'vitest'
import { compareVersions } from './version.rules.ts'

/** Rising: the examples of UAPI.10, and versions as builds of ours have them. */
it.each([
  [
    ...['122.1', '123~rc1-1', '123', '123-a', '123-a.1', '123-1', '123-1.1', '123^post1'],
    ...['123.a-1', '123.1-1', '123a-1', '124-1'],
  ],
  ['0.1.0', '0.1.0.9.abc', '0.1.0.10.abc', '0.1.0.10.abd', '0.9.0.400.fffffff', '0.10.0.1.0000000'],
  ['1.0~rc1', '1.0~rc2', '1.0', '1.0.rc1', '1.0.1'],
])('%s … are in the order of systemd', (...rising) => {
  for (const [index, version] of rising.entries())
    for (const [place, other] of rising.entries())
      expect([version, other, Math.sign(compareVersions(version, other))]).toEqual([
        ...[version, other, Math.sign(index - place)],
      ])
})
