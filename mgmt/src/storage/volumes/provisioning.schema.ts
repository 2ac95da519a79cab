import { z } from 'zod'

export const Provisioning = z.enum(['thin', 'thick']).meta({
  description: '`thin` takes space as the guest writes; `thick` has all of its space from the start',
})
export type Provisioning = z.infer<typeof Provisioning>
