import { z } from 'zod'
import { ConfirmWithin } from '../../core/api/common.schema.ts'

const flag = (description: string) => z.boolean().optional().meta({ description })
const ring = (description: string) => z.number().int().min(1).max(1_048_576).optional().meta({ description })

export const TuningValues = z.strictObject({
  tso: flag('TCP segmentation offload'),
  gso: flag('Generic segmentation offload'),
  gro: flag('Generic receive offload'),
  rxChecksum: flag('Checksum offload for received packets'),
  txChecksum: flag('Checksum offload for transmitted packets'),
  eee: flag('Energy-Efficient Ethernet'),
  rxRing: ring('Entries of the receive ring'),
  txRing: ring('Entries of the transmit ring'),
})
export type TuningValues = z.infer<typeof TuningValues>

export const TuningConfig = z.strictObject({
  interfaces: z
    .array(TuningValues.extend({ name: z.string().regex(/^\w[\w.-]{0,14}$/, 'enter the name of a network interface') }))
    .max(64)
    .refine(list => new Set(list.map(({ name }) => name)).size === list.length, 'list each interface only once')
    .meta({ description: "Values that are left out have the driver's default" }),
})
export type TuningConfig = z.infer<typeof TuningConfig>

export const TunableInterface = z.strictObject({
  name: z.string(),
  current: TuningValues,
  maxRxRing: z.number().int().nullable(),
  maxTxRing: z.number().int().nullable(),
})
export type TunableInterface = z.infer<typeof TunableInterface>

export const InterfaceTuning = z.strictObject({
  config: TuningConfig,
  state: z.strictObject({
    interfaces: z
      .array(TunableInterface)
      .meta({ description: '`current` has only the values that the driver can change' }),
  }),
})
export type InterfaceTuning = z.infer<typeof InterfaceTuning>

export const TuningUpdate = z.strictObject({ config: TuningConfig, confirmWithinSeconds: ConfirmWithin })
export type TuningUpdate = z.infer<typeof TuningUpdate>
