import { useEffect, useState } from 'react'

/** The problem of custom cloud-config, with the line. The YAML parser is loaded when the user types some. */
export function useUserDataProblem(text: string): string | undefined {
  const [problem, setProblem] = useState<string>()
  useEffect(() => {
    if (text.trim() === '') return setProblem(undefined)
    let isCurrent = true
    void import('../../../../../mgmt/src/vms/cloud-init/user-data.parse.ts').then(
      rules => isCurrent && setProblem(rules.userDataProblem(text)),
      // The API reports the same when the form is sent.
      () => {},
    )
    return () => {
      isCurrent = false
    }
  }, [text])
  return problem
}
