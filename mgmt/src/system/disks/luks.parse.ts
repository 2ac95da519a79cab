import { z } from 'zod'

/** Type of a key; one without a token is a passphrase. */
export type KeyKind = 'passphrase' | 'recovery' | 'tpm' | 'other'

export interface LuksHeader {
  slots: { slot: number; kind: KeyKind }[]
  /** TPM registers (PCRs) that its TPM keys depend on. */
  tpmPcrs: number[]
}

const Header = z.object({
  keyslots: z.record(z.string().regex(/^\d+$/), z.object({ type: z.string() })),
  tokens: z
    .record(
      z.string(),
      z.object({
        type: z.string(),
        keyslots: z.array(z.string()),
        'tpm2-pcrs': z.array(z.number()).optional(),
      }),
    )
    .default({}),
})

const KINDS: Readonly<Record<string, KeyKind>> = {
  'systemd-tpm2': 'tpm',
  'systemd-recovery': 'recovery',
  // Token that change-keys adds to systemd's.
  'limiquantix-unconfirmed': 'recovery',
}

/** Parses `cryptsetup luksDump --dump-json-metadata`: types of keys, no key material. */
export function parseLuks(json: string): LuksHeader {
  const { keyslots, tokens } = Header.parse(JSON.parse(json))
  const tokenOf = (slot: string) => Object.values(tokens).find(token => token.keyslots.includes(slot))
  const slots = Object.keys(keyslots).map(slot => {
    const token = tokenOf(slot)
    return { slot: Number(slot), kind: token === undefined ? ('passphrase' as const) : (KINDS[token.type] ?? 'other') }
  })
  const pcrs = Object.values(tokens).flatMap(token => token['tpm2-pcrs'] ?? [])
  return { slots: slots.sort((a, b) => a.slot - b.slot), tpmPcrs: [...new Set(pcrs)].sort((a, b) => a - b) }
}

/** LUKS2 has 32 slots. */
const SLOTS = 32

/** The first free slot. */
export function freeSlot({ slots }: LuksHeader): number {
  const taken = new Set(slots.map(({ slot }) => slot))
  const free = Array.from({ length: SLOTS }, (_, slot) => slot).find(slot => !taken.has(slot))
  if (free === undefined) throw new Error('all key slots of the volume are in use')
  return free
}
