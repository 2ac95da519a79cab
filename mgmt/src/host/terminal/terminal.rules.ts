/** The terminal is enabled while this file is in the service's state directory. Only the console menu writes it. */
export const ENABLED_MARK = 'terminal-enabled'

/** A terminal without input or output is closed after this time. */
export const IDLE_MINUTES = 15
