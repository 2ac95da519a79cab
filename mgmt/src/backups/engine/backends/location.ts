import type { RepositoryLocation } from '../engine.driver.ts'
import type { Backend, Traffic } from './backend.ts'
import { directoryBackend } from './directory.ts'
import { s3Backend } from './s3.ts'

export const backendAt = async (location: RepositoryLocation, traffic: Traffic): Promise<Backend> =>
  location.type === 's3' ? await s3Backend(location, traffic) : directoryBackend(location.path, traffic)
