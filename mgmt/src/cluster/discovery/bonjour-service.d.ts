/** The part of the package that is used here. */
declare module 'bonjour-service' {
  interface Service {
    name: string
    port: number
    txt?: unknown
    /** The address of the sender. */
    referer?: { address: string }
    stop(done?: () => void): void
  }
  interface Browser {
    readonly services: readonly Service[]
    /** Sends the query again. */
    update(): void
    /** Removes hosts that have not been seen for long. */
    expire(): void
    stop(): void
  }
  export default class Bonjour {
    /** The socket, which has errors of its own that the package does not handle. */
    readonly server: { readonly mdns: { on(event: 'error', listener: (error: Error) => void): unknown } }
    constructor(options: { interface?: string; bind?: string }, onError: (error: Error) => void)
    publish(service: {
      name: string
      type: string
      port: number
      txt: Record<string, string>
      probe: boolean
      host?: string
    }): Service
    find(options: { type: string }): Browser
    destroy(done?: () => void): void
  }
}
