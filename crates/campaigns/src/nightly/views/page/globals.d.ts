/** The name of the folder that the page was written in, or null if it is not stored there. */
declare const DATA: string | null;
