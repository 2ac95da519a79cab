import { z } from 'zod'

export const Provisioning = z.enum(['thin', 'thick']).meta({
  description: '`thin` allocates space as the guest writes; `thick` allocates all space up front',
})
export type Provisioning = z.infer<typeof Provisioning>
