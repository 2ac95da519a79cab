import { setFlagsFromString } from 'node:v8'

/**
 * Uploads and the link between sites leave a buffer behind for each read. By default, V8 marks the whole heap for each
 * 64 MiB of them, which costs more than the transfer. With this, they go with the young generation. A changed flag
 * makes V8 reject cached code, so it is set after the start.
 */
export const collectBuffersEarly = (): void => setFlagsFromString('--external-memory-accounted-in-global-limit')
