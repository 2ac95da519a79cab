import type { DiskAccess } from './disks.ts'
import type { ReceiveRequest, ReplicationEngine, RestoreRequest, SendRequest } from './engine.driver.ts'

/** What the service and its worker call in each other. A stream is passed as the path of a Unix socket. */

export type WorkerCalls = Omit<ReplicationEngine, 'send' | 'receive' | 'restore' | 'list' | 'close'> & {
  send(socket: string, request: SendRequest, signal: AbortSignal): ReturnType<ReplicationEngine['send']>
  receive(socket: string, request: ReceiveRequest, signal: AbortSignal): ReturnType<ReplicationEngine['receive']>
  restore(request: RestoreRequest, signal: AbortSignal): ReturnType<ReplicationEngine['restore']>
}

export type ServiceCalls = {
  verify(socket: string): Promise<void>
  /** `of` is the socket of a transfer, or the id of a replica that is being restored. */
  progress(of: string, done: number, total: number): void
  poolsOf: DiskAccess['poolsOf']
  /** Returns the socket of its NBD server. */
  openVolume(...args: Parameters<DiskAccess['openVolume']>): Promise<string>
  /** After an orderly disconnect the server ends by itself; otherwise it is stopped. */
  closeVolume(socket: string, isOrderly: boolean): Promise<void>
}
