import { z } from 'zod'

export const SystemVolume = z.strictObject({
  name: z.enum(['state', 'local']),
  encrypted: z.boolean(),
  openedBy: z
    .enum(['tpm', 'typed'])
    .nullable()
    .meta({ description: 'What unlocked it at this boot; null: it is locked, or not encrypted' }),
  keys: z
    .array(z.enum(['passphrase', 'recovery', 'tpm', 'other']))
    .meta({ description: 'What unlocks it, one for each key slot' }),
  tpmPcrs: z.array(z.number().int()).meta({ description: 'TPM registers (PCRs) that its key is bound to' }),
})

const Sha256 = z.string().regex(/^[0-9a-f]{64}$/)

/** Whether the signature of the running system was verified. */
export const SignedSystem = z.strictObject({
  state: z.enum(['verified', 'other-key', 'unchecked']).meta({
    description:
      'verified: the firmware boots signed systems only, and it or shim trusts the key of this one; other-key: it trusts other keys only; unchecked: it verifies nothing',
  }),
  signedBy: z
    .strictObject({ subject: z.string(), fingerprint256: z.string() })
    .nullable()
    .meta({ description: 'The certificate that boot loader and kernel image are signed with' }),
  enrolled: z
    .boolean()
    .meta({ description: 'Whether that certificate is in the firmware; takes effect at the next boot' }),
  shim: z.enum(['unused', 'enrolled', 'not-enrolled', 'not-validating']).optional().meta({
    description:
      'Whether that certificate is enrolled in shim; unused: the host booted without shim; not-validating: shim accepts any signature',
  }),
  measured: z.boolean().meta({ description: 'Whether the kernel image was measured into the TPM at boot' }),
})

/** Protection against attackers with physical access to the machine or its disks. */
export const HostSecurity = z.strictObject({
  secureBoot: z.enum(['on', 'off', 'setup', 'unsupported']),
  system: SignedSystem,
  tpm: z
    .strictObject({
      version: z.string(),
      registers: z
        .array(z.strictObject({ index: z.number().int(), sha256: Sha256 }))
        .meta({ description: '4: boot loader; 7: Secure Boot and its keys; 11: parts of the kernel image' }),
    })
    .nullable(),
  optionRoms: z.array(z.string()).nullable().optional().meta({
    description: 'UEFI paths of the devices whose option ROMs ran at this boot; null: unknown, without a TPM event log',
  }),
  volumes: z.array(SystemVolume),
  tpmBinding: z
    .enum(['none', 'working', 'broken'])
    .meta({ description: 'broken: the TPM did not unlock it at this boot; enroll the TPM again' }),
})
export type HostSecurity = z.infer<typeof HostSecurity>

const Secret = z
  .string()
  .min(1)
  .max(512)
  .regex(/^[\x20-\x7e]*$/, 'use ASCII characters only')
  .meta({ description: 'The passphrase or the recovery key' })

export const EnrolKeys = z.strictObject({
  confirmName: z.string().max(253).meta({ description: 'The name of the host' }),
})
export const BindTpm = z.strictObject({ secret: Secret })
export const RenewRecoveryKey = z.strictObject({
  secret: Secret.nullable().meta({ description: 'null: the TPM authorises the change' }),
})
export const ConfirmRecoveryKey = z.strictObject({
  recoveryKey: z.string().regex(/^([a-z]{8}-){7}[a-z]{8}$/, 'use the recovery key as it was shown, with its dashes'),
})
export const RecoveryKey = z.strictObject({
  recoveryKey: z.string().meta({ description: 'Shown once, and not stored' }),
})
