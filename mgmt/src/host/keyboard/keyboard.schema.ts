import { z } from 'zod'
import { LAYOUTS, layoutNamed } from './keyboard.rules.ts'

const IDS = LAYOUTS.map(({ id }) => id)

/** A layout by its id or another usual name, such as `de-latin1` or `German`; parses to the id. */
export const LayoutName = z
  .string()
  .max(64)
  .overwrite(name => layoutNamed(name) ?? name)
  .refine(name => IDS.includes(name), `is not a known keyboard layout; use one of ${IDS.join(', ')}`)
  .meta({ description: `One of ${IDS.join(', ')}; other usual names such as de-latin1 or German are accepted` })

export const KeyboardConfig = z.strictObject({ layout: LayoutName })
export type KeyboardConfig = z.infer<typeof KeyboardConfig>

export const HostKeyboard = z.strictObject({
  config: z.strictObject({ layout: z.string().meta({ description: 'Keyboard layout of the host’s console' }) }),
  layouts: z.array(z.strictObject({ id: z.string(), name: z.string() })).meta({ description: 'Available layouts' }),
})
export type HostKeyboard = z.infer<typeof HostKeyboard>
