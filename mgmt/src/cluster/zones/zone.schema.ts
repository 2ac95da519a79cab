import { z } from 'zod'

/** Hosts that fail together. It exists as long as a host has it. */
export const Zone = z.strictObject({
  name: z.string(),
  hosts: z.array(z.string()).meta({ description: 'the names of its hosts' }),
  votes: z.number().int(),
  neededForQuorum: z.boolean().meta({ description: 'the other hosts have too few votes to survive its loss' }),
})
export type Zone = z.infer<typeof Zone>
