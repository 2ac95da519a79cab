import { z } from 'zod'
import { MIN_PASSPHRASE_LENGTH } from './source.rules.ts'

/** cryptsetup reads it as one line. */
export const Passphrase = z
  .string()
  .min(1)
  .max(256)
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it refuses
  .regex(/^[^\x00-\x1f\x7f]*$/, 'must not contain line breaks or other control characters')
  .meta({ description: 'passphrase of an encrypted pool; never stored' })

export const NewPassphrase = Passphrase.min(MIN_PASSPHRASE_LENGTH, `use at least ${MIN_PASSPHRASE_LENGTH} characters`)

/** Never false: the source of an unencrypted pool has to stay readable for versions without encryption. */
export const Encrypted = z
  .literal(true)
  .optional()
  .meta({ description: 'its disks are encrypted with LUKS2; requires `passphrase`' })

export const PoolUnlock = z.strictObject({ passphrase: Passphrase })
export const PassphraseChange = z.strictObject({ passphrase: Passphrase, newPassphrase: NewPassphrase })
export type PassphraseChange = z.infer<typeof PassphraseChange>
export const AutomaticUnlock = z.strictObject({ passphrase: Passphrase, enabled: z.boolean() })
export type AutomaticUnlock = z.infer<typeof AutomaticUnlock>

/** What the header of an encrypted disk says about its pool. */
export const EncryptedPool = z.strictObject({ type: z.enum(['disk', 'lvm-thin', 'shared-disk']), id: z.uuid() })
export type EncryptedPool = z.infer<typeof EncryptedPool>
