import { z } from 'zod'

/** Messages between the management service and the installer, a separate process with more privileges. Pure. */

/**
 * The request of the service to the installer. It contains the secrets of the answer file, so the reader deletes it.
 */
export const BrowserRequest = z.strictObject({
  /** In the format of an answer file; JSON is YAML. */
  answers: z.string(),
  /** The plan that the user confirmed; a different one is not carried out. */
  planId: z.string(),
})
export type BrowserRequest = z.infer<typeof BrowserRequest>

export const Running = z.strictObject({
  phase: z.literal('running'),
  disk: z.string(),
  step: z.number().int().meta({ description: 'Counts from 1; 0 means that it is about to begin' }),
  steps: z.number().int(),
  words: z.string().meta({ description: 'What the step does' }),
  doneBytes: z.number(),
  totalBytes: z.number(),
})
export const Failed = z.strictObject({
  phase: z.literal('failed'),
  message: z.string(),
  written: z.boolean().meta({ description: 'The disk was modified and is not bootable' }),
})
export const Succeeded = z.strictObject({
  phase: z.literal('succeeded'),
  disk: z.string(),
  version: z.string(),
  warnings: z.array(z.string()),
})

/** Progress or result of an installation. Never contains a secret. */
export const BrowserStatus = z.discriminatedUnion('phase', [Running, Failed, Succeeded])
export type BrowserStatus = z.infer<typeof BrowserStatus>

/** Data about the medium and the machine that requires more privileges than the service has. */
export const BrowserFacts = z.strictObject({
  image: z.strictObject({
    version: z.string(),
    rootHash: z.string(),
    espBytes: z.number(),
    rootBytes: z.number(),
    verityBytes: z.number(),
    sectorBytes: z.array(z.number()),
  }),
  machine: z.strictObject({ uefi: z.boolean(), tpm2: z.boolean(), warnings: z.array(z.string()).optional() }),
})
export type BrowserFacts = z.infer<typeof BrowserFacts>
