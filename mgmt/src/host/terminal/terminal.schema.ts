import { z } from 'zod'

export const HostTerminal = z.strictObject({
  enabled: z.boolean().meta({ description: "only the host's console menu can change it" }),
})

const Cells = z.number().int().min(1).max(1000)

/** A text frame from the client. The first one opens the shell, and later ones resize it. */
export const TerminalMessage = z.strictObject({
  columns: Cells,
  rows: Cells,
  password: z.string().max(1024).optional(),
})
export type TerminalMessage = z.infer<typeof TerminalMessage>
