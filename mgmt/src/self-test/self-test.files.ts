import { join } from 'node:path'
import { z } from 'zod'
import { parseStored } from '../core/lib/parse-stored.ts'
import { makeDirectory, readText, remove, replaceFile } from '../system/files/files.ts'
import { SelfTestReport, SelfTestResult } from './self-test.schema.ts'

const Outcome = z.object({ result: SelfTestResult, report: SelfTestReport })
/** Written before the VM is created, when only its name is known. */
const TestVmNote = z.object({ name: z.string(), id: z.string().optional() })

/** Results describe a machine, and are no configuration: they are neither replicated nor restored. */
export function selfTestFiles(directory: string) {
  const file = <T>(name: string, schema: z.ZodType<T>) => {
    const path = join(directory, `${name}.json`)
    return {
      /** A damaged file counts as missing, and the next self-test replaces it. */
      async read(): Promise<T | undefined> {
        const text = await readText(path)
        try {
          return text === undefined ? undefined : parseStored(schema, JSON.parse(text))
        } catch {
          return undefined
        }
      },
      async write(value: T): Promise<void> {
        await makeDirectory(directory, 0o700)
        await replaceFile(path, JSON.stringify(value))
      },
      delete: () => remove(path),
    }
  }
  return {
    outcome: (hostId: string) => file(`result-${hostId}`, Outcome),
    testVm: (hostId: string) => file(`vm-${hostId}`, TestVmNote),
  }
}
export type SelfTestFiles = ReturnType<typeof selfTestFiles>
