import type { Tagged } from './client.ts'
import { ApiFailure } from './errors.ts'
import { isRecording } from './recording.ts'

export interface Resource {
  name: string
  config?: object
}

interface Change<Result> {
  /** The resource as the user saw it when deciding on the change. */
  seen: Resource
  /** New values, by their key in `config`, or `name`. */
  wanted: object
  read(): Promise<Tagged<Resource>>
  send(ifMatch: string): Promise<Result>
}

const textAt = ({ name, config }: Resource, key: string) => JSON.stringify(Reflect.get({ ...config, name }, key))

/**
 * Changes a resource from a list, which has no ETags, unless that would overwrite a value that the user has not seen.
 * @throws ApiFailure
 */
export async function guardedChange<Result>({ seen, wanted, read, send }: Change<Result>): Promise<Result> {
  if (isRecording()) return await send('*')
  const current = await read()
  const overwrites = Object.entries(wanted).some(
    ([key, value]) => ![textAt(seen, key), JSON.stringify(value)].includes(textAt(current, key)),
  )
  if (!overwrites) return await send(current.etag)
  const message = `${seen.name} was changed in the meantime. Open this form again to see the current values.`
  throw new ApiFailure(412, { code: 'etag_mismatch', message })
}
