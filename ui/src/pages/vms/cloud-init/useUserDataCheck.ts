import { useEffect, useState } from 'react'

type Check = { problem?: string | undefined; keyWarning?: string | undefined; grantsAccess?: boolean }

/** What is wrong with a user's own user data. The YAML parser is loaded when the user types some. */
export function useUserDataCheck(text: string): Check {
  const [check, setCheck] = useState<Check>({})
  useEffect(() => {
    if (text.trim() === '') return setCheck({})
    let isCurrent = true
    void import('../../../../../mgmt/src/vms/cloud-init/user-data/user-data.parse.ts').then(
      ({ readUserData, keyWarning, mayGrantAccess }) => {
        if (!isCurrent) return
        const userData = readUserData(text)
        const { problem } = userData
        setCheck(problem ? { problem } : { keyWarning: keyWarning(userData), grantsAccess: mayGrantAccess(userData) })
      },
      // The API reports the problem when the form is sent.
      () => {},
    )
    return () => {
      isCurrent = false
    }
  }, [text])
  return check
}
