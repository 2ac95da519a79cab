import { createHash, randomBytes } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import { KeyError, type SecurityDriver, type SecurityFacts } from './security.driver.ts'

export interface SimSecurityOptions {
  hostIds: () => Promise<readonly string[]>
  chaosPercent?: number
  random?: () => number
}

/** Initial secret of every simulated host. */
export const SIM_SECRET = 'open sesame at night'

/** Alphabet of systemd's recovery keys, the same on all keyboard layouts. */
const LETTERS = 'cbdefghijklnrtuv'

const recoveryKey = (): string =>
  [...randomBytes(64)]
    .map(byte => LETTERS[byte % LETTERS.length])
    .join('')
    .replace(/(.{8})(?=.)/g, '$1-')

/** Reproducible values for the simulated TPM and certificate. */
const digest = (text: string): string => createHash('sha256').update(text).digest('hex')
const registers = (index: number) =>
  [4, 7, 11].map(register => ({ index: register, sha256: digest(`register ${register} of host ${index}`) }))
const SIGNED_BY = {
  subject: 'CN=LimiQuantix Secure Boot',
  fingerprint256: (digest('certificate').toUpperCase().match(/../g) ?? []).join(':'),
}

function begin(index: number): SecurityFacts {
  const volumes = (['state', 'local'] as const).map(name => {
    if (index === 2) return { name, encrypted: false, openedBy: null, keys: [], tpmPcrs: [] }
    // The TPM of the second host was replaced with its mainboard.
    const openedBy = index === 1 ? ('typed' as const) : ('tpm' as const)
    return { name, encrypted: true, openedBy, keys: ['tpm' as const, 'recovery' as const], tpmPcrs: [7] }
  })
  return {
    // The third is in setup mode.
    secureBoot: (['on', 'off', 'setup'] as const)[index] ?? 'off',
    system: { signedBy: SIGNED_BY, enrolled: index === 0, measured: index !== 2 },
    tpm: index === 2 ? null : { version: '2', registers: registers(index) },
    optionRoms: index === 2 ? null : [],
    volumes,
  }
}

/** Simulated hosts: one bound to its TPM, one with a replaced TPM, one without encryption. */
export function createSimSecurityDriver(options: SimSecurityOptions): SecurityDriver {
  const { hostIds, chaosPercent = 0, random = Math.random } = options
  const hosts = new Map<string, SecurityFacts>()
  const host = async (hostId: string): Promise<SecurityFacts> => {
    if (random() * 100 < chaosPercent) throw new ApiError('unavailable', 'The host is not responding. Try again.')
    const facts = hosts.get(hostId) ?? begin(Math.max(0, (await hostIds()).indexOf(hostId)))
    hosts.set(hostId, facts)
    return facts
  }
  /** The recovery keys of a host: the confirmed one, and a new unconfirmed one. */
  const recovery = new Map<string, string[]>()
  const keysOf = (hostId: string) => recovery.get(hostId) ?? [SIM_SECRET]
  const opens = (hostId: string, secret: string) => keysOf(hostId).includes(secret)
  const setKeys = async (hostId: string, keys: string[]) => {
    recovery.set(hostId, keys)
    for (const volume of (await host(hostId)).volumes) {
      volume.keys = [...volume.keys.filter(kind => kind !== 'recovery'), ...keys.map(() => 'recovery' as const)]
    }
  }
  return {
    read: async hostId => structuredClone(await host(hostId)),
    async bindTpm(hostId, secret) {
      const { volumes } = await host(hostId)
      if (!opens(hostId, secret)) throw new KeyError('wrong_secret')
      for (const volume of volumes) {
        volume.openedBy = 'tpm'
        volume.keys = ['tpm', ...volume.keys.filter(kind => kind !== 'tpm')]
      }
    },
    async renewRecoveryKey(hostId, secret) {
      const { volumes } = await host(hostId)
      if (secret === null && volumes.some(({ openedBy }) => openedBy !== 'tpm')) throw new KeyError('tpm_refused')
      if (secret !== null && !opens(hostId, secret)) throw new KeyError('wrong_secret')
      const key = recoveryKey()
      await setKeys(hostId, [...keysOf(hostId).slice(0, 1), key])
      return key
    },
    async confirmRecoveryKey(hostId, key) {
      if (!opens(hostId, key)) throw new KeyError('wrong_secret')
      await setKeys(hostId, [key])
    },
    async enrolKeys(hostId) {
      const facts = await host(hostId)
      facts.system.enrolled = true
      // Verification starts with the next boot.
      facts.secureBoot = 'off'
    },
  }
}
