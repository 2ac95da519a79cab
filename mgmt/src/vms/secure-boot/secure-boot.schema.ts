import { z } from 'zod'

export const VmSecureBoot = z.strictObject({
  missingCertificates: z.array(z.string()).meta({
    description: "Microsoft's certificates of 2023 that its firmware does not trust yet; empty without Secure Boot",
  }),
})
export type VmSecureBoot = z.infer<typeof VmSecureBoot>
