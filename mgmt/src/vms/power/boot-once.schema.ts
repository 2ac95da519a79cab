import { z } from 'zod'
import { open } from '../../core/api/field-marks.ts'

export const VmBootOnce = z.strictObject({
  from: open(z.enum(['cdrom', 'network', 'menu'])).meta({
    description: '`menu` makes the firmware wait for Esc, which opens its boot menu',
  }),
})
export type BootSource = z.infer<typeof VmBootOnce>['from']
