/* A CI artifact has neither the other nights nor the run directories. A page cannot look for files,
   so it goes by the name of its folder. */
const folder = decodeURIComponent(location.pathname.split("/").at(-2) ?? "");
if (DATA !== null && folder !== DATA && !folder.startsWith("latest")) {
  for (const link of document.querySelectorAll('a[href^="../"], a[href^="runs/"]')) {
    link.removeAttribute("href");
    document.getElementById("moved")?.removeAttribute("hidden");
  }
}
